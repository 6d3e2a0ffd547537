package io.ringmq.broker.quota;

import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The limits of a user, a topic or a group, and the command that changes them. As a command, it leaves the rates that it
 * does not name as they are. Its result is Applied, or Skipped if the ring has neither the owner nor its quota. The payload,
 * in the notation of {@link PayloadWriter}:
 *
 * <pre>
 *  SET_QUOTA   version 1, kind text, name text, count 4, (rate text, limit 8) * count
 * </pre>
 *
 * @param limits the limits per second; {@link QuotaRules#UNLIMITED} occurs only in a command, and lifts a limit
 */
public record Quota(Kind kind, String name, Map<Rate, Long> limits) implements StateCommand {
    public Quota {
        limits = Collections.unmodifiableMap(new TreeMap<>(limits));
    }

    /** Returns this quota as changed by a command. It has no limits if the command deletes it. */
    Quota changedBy(Quota command) {
        Map<Rate, Long> changed = new TreeMap<>(limits);
        changed.putAll(command.limits);
        changed.values().removeIf(limit -> limit == QuotaRules.UNLIMITED);
        return new Quota(kind, name, changed);
    }

    @Override
    public byte type() {
        return RecordType.SET_QUOTA;
    }

    @Override
    public void write(PayloadWriter out) {
        out.putText(kind.name()).putText(name).putInt(limits.size());
        limits.forEach((rate, limit) -> out.putText(rate.name()).putLong(limit));
    }

    static Quota decode(ByteBuffer payload) {
        return PayloadReader.readVersioned("SET_QUOTA", payload, in -> {
            Kind kind = Kind.valueOf(in.getText());
            String name = in.getText();
            Map<Rate, Long> limits = new TreeMap<>();
            for (int left = in.getCount(Short.BYTES + Long.BYTES); left > 0; left--) {
                limits.put(Rate.valueOf(in.getText()), in.getLong());
            }
            return new Quota(kind, name, limits);
        });
    }
}
