/** The scenarios of {@code scripts/kubernetes-test}, which run inside the network of its cluster. */
@NullMarked
package io.ringmq.chaos.kubernetes;

import org.jspecify.annotations.NullMarked;
