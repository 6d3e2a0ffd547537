package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient.Cursor;
import io.ringmq.bench.load.feature.FeatureClient.Retry;
import io.ringmq.bench.load.feature.FeatureClient.Selection;
import io.ringmq.bench.load.workload.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The operations that pull from the backlog or search it. Each method makes the operation of one thread. */
record Reads(FeatureClient client, Backlog backlog) {
    Operation queryByKey(int thread) {
        SplittableRandom random = new SplittableRandom(thread);
        return () -> {
            long number = random.nextLong(backlog.messages());
            List<Received> found = client.queryByKey(Backlog.key(number));
            Checks.require(
                    found.size() == 1 && Backlog.numberOf(found.getFirst()) == number,
                    () -> found + " for " + Backlog.key(number));
            return 1;
        };
    }

    /** Searches for the store times of messages that are later than the message before them. */
    Operation offsetByTime(int thread) throws SendFailedException, InterruptedException {
        Cursor cursor = client.openCursor(backlog.queueOf(thread), Selection.ALL);
        List<Received> answers = new ArrayList<>();
        for (long offset : backlog.sampledOffsets(thread)) {
            cursor.seek(offset);
            List<Received> run = cursor.next();
            for (int i = 1; i < run.size(); i++) {
                if (run.get(i - 1).storeTimeMs() < run.get(i).storeTimeMs()) {
                    answers.add(run.get(i));
                }
            }
        }
        Checks.require(!answers.isEmpty(), () -> "all sampled messages have the time of the one before them");
        SplittableRandom random = new SplittableRandom(thread);
        return () -> {
            Received answer = answers.get(random.nextInt(answers.size()));
            long offset = cursor.offsetAt(answer.storeTimeMs());
            Checks.require(offset == answer.offset(), () -> "offset " + offset + " instead of " + answer);
            return 1;
        };
    }

    /** Returns runs of messages from all over a thread's queue. */
    List<Retry> sampleRetries(int thread) throws SendFailedException, InterruptedException {
        List<Retry> sample = new ArrayList<>();
        for (long offset : backlog.sampledOffsets(thread)) {
            sample.addAll(client.retries().pull(backlog.queueOf(thread), offset));
        }
        return sample;
    }

    /** Every selection but that of all messages passes the rare ones. */
    Operation pull(int thread, Selection selection) throws SendFailedException, InterruptedException {
        int queueId = backlog.queueOf(thread);
        return new Pulls(queueId, client.openCursor(queueId, selection), !selection.equals(Selection.ALL));
    }

    /** Reads a queue again and again. Offsets must ascend, and a pass must have every message that the filter passes. */
    private final class Pulls implements Operation {
        private final int queueId;
        private final Cursor cursor;
        private final boolean onlyRare;
        private final long expected;
        private long offset;
        private long received;

        Pulls(int queueId, Cursor cursor, boolean onlyRare) {
            this.queueId = queueId;
            this.cursor = cursor;
            this.onlyRare = onlyRare;
            expected = backlog.numbersIn(queueId).filter(this::passes).count();
        }

        private boolean passes(long number) {
            return !onlyRare || backlog.isRare(number);
        }

        @Override
        public int run() throws SendFailedException, InterruptedException {
            List<Received> found = cursor.next();
            for (Received message : found) {
                Checks.require(
                        message.offset() >= offset && passes(Backlog.numberOf(message)),
                        () -> message + " from offset " + offset);
                offset = message.offset() + 1;
            }
            received += found.size();
            if (cursor.isAtEnd()) {
                Checks.require(
                        received == expected, () -> received + " of " + expected + " messages in queue " + queueId);
                cursor.seek(0);
                offset = 0;
                received = 0;
            }
            return found.size();
        }
    }
}
