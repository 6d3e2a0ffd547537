/** Tables of keys and values, and steps that change them together with messages; start with {@link io.ringmq.client.table.Tables}. */
@NullMarked
package io.ringmq.client.table;

import org.jspecify.annotations.NullMarked;
