@NullMarked
package io.ringmq.broker.lite;

import org.jspecify.annotations.NullMarked;
