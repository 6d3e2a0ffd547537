package io.ringmq.simulation.cluster;

import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.store.BytesRead;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/** A process on a machine, from its start until it is killed. No task of a killed process runs. */
final class SimulatedProcess implements Timer {
    /** The speed at which a task reads the log and the state, about 100 MB/s. */
    static final long BYTES_PER_MS = 100_000;

    final String machine;

    /** Runs requests and their later steps. */
    final SimulatedWorkers workers;

    /** Runs the duties of a leader. */
    final Executor duties = new Worker();

    /** Signs the requests on the connections that this process has opened, given the server's address. */
    BiFunction<String, Command, Command> signer = (address, request) -> request;

    RequestObserver observer = (address, request, result) -> {};

    private final String name;
    private final Scheduler scheduler;
    private boolean alive = true;

    SimulatedProcess(String name, String machine, Scheduler scheduler) {
        this(name, machine, scheduler, new ClusterSettings());
    }

    SimulatedProcess(String name, String machine, Scheduler scheduler, ClusterSettings settings) {
        this.workers = new SimulatedWorkers(this, settings.workerThreads, settings.workerQueueCapacity);
        this.name = name;
        this.machine = machine;
        this.scheduler = scheduler;
    }

    @Override
    public Timeout after(long delayMs, Runnable task) {
        return scheduler.after(delayMs, () -> {
            if (alive) {
                task.run();
            }
        });
    }

    boolean isAlive() {
        return alive;
    }

    void kill() {
        alive = false;
    }

    @Override
    public String toString() {
        return name;
    }

    /** Runs tasks in order. Each delays the next by the time that its reads take. */
    private final class Worker implements Executor {
        private final Deque<Runnable> queue = new ArrayDeque<>();
        private long unchargedBytes;
        private boolean busy;

        @Override
        public void execute(Runnable task) {
            queue.add(task);
            if (!busy) {
                busy = true;
                after(0, this::runNext);
            }
        }

        private void runNext() {
            Runnable task = queue.poll();
            if (task == null) {
                busy = false;
                return;
            }
            long before = BytesRead.total();
            task.run();
            unchargedBytes += BytesRead.total() - before;
            after(unchargedBytes / BYTES_PER_MS, this::runNext);
            unchargedBytes %= BYTES_PER_MS;
        }
    }
}
