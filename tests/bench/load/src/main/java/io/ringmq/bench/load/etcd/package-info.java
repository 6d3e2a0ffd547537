/** Adapter of jetcd, etcd's client for Java. */
@NullMarked
package io.ringmq.bench.load.etcd;

import org.jspecify.annotations.NullMarked;
