@NullMarked
package io.ringmq.broker.quota;

import org.jspecify.annotations.NullMarked;
