package io.ringmq.store.disk;

/** Runs the contract on a disk on which every new byte comes from the reserve. */
class ReservedDiskTest extends DiskContract {
    @Override
    Disk create() {
        SmallDisk disk = new SmallDisk(1);
        // The contract expects an empty disk, so the file of the reserve is on another one, which passes its space on.
        SmallDisk other = new SmallDisk(32 << 20);
        DiskReserve reserve = Reserves.filled(other, 16 << 20, () -> 0);
        other.fillAndTakeFreed(() -> {
            disk.leave(DiskReserve.STEP_BYTES);
            return true;
        });
        return new ReservedDisk(disk, reserve, name -> true);
    }
}
