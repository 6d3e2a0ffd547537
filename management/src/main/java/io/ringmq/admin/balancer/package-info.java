/** The configuration of a load balancer in front of rings. */
@NullMarked
package io.ringmq.admin.balancer;

import org.jspecify.annotations.NullMarked;
