@NullMarked
package io.ringmq.broker.archive;

import org.jspecify.annotations.NullMarked;
