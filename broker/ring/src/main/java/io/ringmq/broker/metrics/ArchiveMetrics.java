package io.ringmq.broker.metrics;

import io.ringmq.broker.archive.ArchiveFeature;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.http.Samples;

/** Reports the metrics of a ring's archive. */
final class ArchiveMetrics {

    private ArchiveMetrics() {}

    static void collect(Samples samples, ArchiveFeature archive) {
        ReplicaStatusBody.ArchiveView status = archive.status();
        samples.gauge("ringmq_archive_bytes", "Compressed size of the packs that have not expired.", status.bytes());
        samples.gauge(
                "ringmq_archive_pending_bytes", "Full log segments that wait to be archived.", status.pendingBytes());
        samples.gauge(
                "ringmq_archive_failing",
                "Whether archiving or reading the archive fails on this node.",
                status.problem() != null);
        samples.gauge(
                "ringmq_archive_damaged",
                "Lost packs and damaged blocks that this node has found, up to 8.",
                status.damage().size());
        samples.counter(
                "ringmq_archive_fetched_bytes_total",
                "Compressed bytes that were fetched for readers.",
                archive.fetchedBytes());
    }
}
