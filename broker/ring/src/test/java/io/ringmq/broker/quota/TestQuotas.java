package io.ringmq.broker.quota;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.body.QuotaBody;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Map;

/** Changes and reads the quotas of a ring, as tools do. */
public final class TestQuotas {
    private TestQuotas() {}

    public static Command request(Kind kind, String name, Rate rate, long limit) {
        return new QuotaRules.Change(kind, name, Map.of(rate, limit)).toRequest();
    }

    public static void set(TestRing ring, Kind kind, String name, Rate rate, long limit) {
        ring.handle(request(kind, name, rate, limit)).response(ResponseCode.SUCCESS);
    }

    public static List<QuotaBody> list(TestRing ring) {
        return QuotaBody.decodeList(
                ring.handle(QuotaRules.list()).response(ResponseCode.SUCCESS).body());
    }

    static void createGroup(TestRing ring, String name) {
        ring.propose(Records.putGroup(GroupConfig.of(name), false));
    }
}
