/** What brokers, nameservers and clients share of access control: signatures, the table of rights, the audit log. */
@NullMarked
package io.ringmq.remoting.access;

import org.jspecify.annotations.NullMarked;
