package io.ringmq.remoting.body;

import io.ringmq.remoting.protocol.Wire;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A quota in the response to LIST_QUOTAS, with its use at the replica that responds.
 *
 * @param kind user, topic or group
 * @param delayed the number of requests that the quota has delayed
 * @param refused the number of requests that the quota has refused
 */
public record QuotaBody(
        String kind,
        String name,
        Usage messagesIn,
        Usage bytesIn,
        Usage messagesOut,
        Usage bytesOut,
        long delayed,
        long refused) {
    /**
     * One rate of a quota.
     *
     * @param limit the limit per second; null for none
     * @param used the amount per second over about the last ten seconds
     */
    public record Usage(@Wire(optional = true) @Nullable Long limit, long used) {}

    public static List<QuotaBody> decodeList(ByteBuffer json) {
        return JsonIn.decode("List<Quota>", json, in -> in.withoutItemLimit().list(TypeReader.of(QuotaBody.class)));
    }

    public static byte[] encode(List<QuotaBody> quotas) {
        return new JsonOut().value(quotas).toBytes();
    }
}
