@NullMarked
package io.ringmq.broker.backup;

import org.jspecify.annotations.NullMarked;
