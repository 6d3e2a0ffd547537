/** Makes stock push consumers follow a new leader before their next route poll (docs/adr/0076). */
@NullMarked
package io.ringmq.broker.failover;

import org.jspecify.annotations.NullMarked;
