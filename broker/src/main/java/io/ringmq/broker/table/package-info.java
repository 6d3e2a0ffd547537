/** The rows of compacted topics: the last message of each key, kept in the state. */
@NullMarked
package io.ringmq.broker.table;

import org.jspecify.annotations.NullMarked;
