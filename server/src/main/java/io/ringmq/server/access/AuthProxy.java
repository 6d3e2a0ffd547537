package io.ringmq.server.access;

import io.ringmq.remoting.body.AccessBodies.UserBody;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reverse proxies that authenticate people for the console, and the headers in which they name them.
 *
 * @param from the addresses of the proxies; empty if there are none
 * @param groups the users that groups map to, in order of precedence
 */
public record AuthProxy(List<AddressRange> from, String userHeader, String groupsHeader, List<GroupMapping> groups) {
    /** The settings that trust no proxy. */
    public static final AuthProxy NONE = new AuthProxy(List.of(), "X-Forwarded-User", "X-Forwarded-Groups", List.of());

    private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z0-9_-]{1,100}");

    /** The user that the members of a group act as. */
    public record GroupMapping(String group, String user) {
        /**
         * Parses {@code GROUP=USER}.
         *
         * @throws IllegalArgumentException if the text has another form
         */
        public static GroupMapping parse(String text) {
            int sign = text.lastIndexOf('=');
            if (sign < 0 || text.substring(0, sign).isBlank()) {
                throw new IllegalArgumentException("'" + text.strip() + "' is not GROUP=USER, such as platform=admin");
            }
            String user = text.substring(sign + 1).strip();
            UserBody.requireName(user);
            return new GroupMapping(text.substring(0, sign).strip(), user);
        }

        @Override
        public String toString() {
            return group + "=" + user;
        }
    }

    /** Returns the text, or throws an IllegalArgumentException if it cannot be the name of a header. */
    public static String headerName(String text) {
        if (!HEADER_NAME.matcher(text).matches()) {
            throw new IllegalArgumentException("'" + text + "' is not the name of a header, such as X-Forwarded-User");
        }
        return text;
    }

    /** Returns whether a connection from this address comes from one of the proxies. */
    public boolean trusts(InetAddress address) {
        return from.stream().anyMatch(range -> range.contains(address.getAddress()));
    }

    /**
     * Returns the user of the first mapping whose group is in a comma-separated list, or null if there is none. Spaces
     * outside ASCII are part of a name.
     */
    public @Nullable String userOfGroups(String list) {
        List<String> names = Stream.of(list.split(",")).map(String::trim).toList();
        return groups.stream()
                .filter(mapping -> names.contains(mapping.group()))
                .map(GroupMapping::user)
                .findFirst()
                .orElse(null);
    }
}
