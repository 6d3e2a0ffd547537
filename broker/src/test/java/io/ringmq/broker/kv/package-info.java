@NullMarked
package io.ringmq.broker.kv;

import org.jspecify.annotations.NullMarked;
