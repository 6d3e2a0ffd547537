package io.ringmq.console.api;

import io.ringmq.console.api.ConsoleAuthenticator.Principal;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.server.access.Right;
import io.ringmq.server.http.HttpResponse;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An operation of the API with its endpoint, and the checks of its callers. */
record Route(ApiOperation operation, Effect effect, RouteRights rights, Endpoint<?> endpoint) {
    enum Effect {
        READ,
        /** A write of data, which a script may repeat without end. Its lines in the audit log are rate-limited. */
        WRITE,
        CHANGE,
        OPERATE
    }

    /** An API endpoint. It returns the data of the response, or an {@link HttpResponse} for a file download. */
    interface Endpoint<T> {
        @Nullable
        T invoke(RequestScopedClient client, Parameters params);
    }

    /**
     * Throws unless the caller may make this request.
     *
     * @param hasAllRings whether this node has every ring. Otherwise another ring may grant a right on its own topics and
     *     groups, so the rings decide on those
     */
    void authorize(Principal account, Parameters params, BooleanSupplier hasAllRings) {
        String refusal = refusalOfAny(account);
        if (refusal != null) {
            throw ApiException.forbidden(refusal);
        }
        lacking(account, need -> params.text(need.parameter(), ""))
                .filter(right -> right.type() == Right.ResourceType.CLUSTER || hasAllRings.getAsBoolean())
                .ifPresent(right -> {
                    throw ApiException.forbidden(
                            account.deny(operation.method() + " " + ApiRoutes.PREFIX + operation.path(), right));
                });
    }

    /** Returns whether the caller may use this route on a topic and a group. An empty name stands for any. */
    boolean allows(Principal account, String topic, String group) {
        return refusalOfAny(account) == null
                && lacking(account, need -> need.isNamedByGroup() ? group : topic)
                        .isEmpty();
    }

    private Optional<Right> lacking(Principal account, Function<RouteRights.Need, String> values) {
        return rights.on(values).filter(right -> !account.has(right)).findFirst();
    }

    /** Returns why the caller may not use this route on any resource, or null. */
    private @Nullable String refusalOfAny(Principal account) {
        boolean needsSuperUser = effect == Effect.OPERATE || (rights.superUser() && account.user() != null);
        if (needsSuperUser && !account.mayOperate()) {
            return "log in as a super user or, if there are no users, with the admin key";
        }
        if (effect == Effect.READ || account.mayChange()) {
            return null;
        }
        return account.user() == null
                ? "without the admin key you may only look; log in, or send it with curl -u admin:KEY"
                : "this session may only look";
    }
}
