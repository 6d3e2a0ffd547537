/**
 * The SDK of RingMQ. Each of these is thread-safe and serves a whole process; close it in the end:
 *
 * <ul>
 *   <li>{@link io.ringmq.client.producer.Producer} sends messages.
 *   <li>{@link io.ringmq.client.consumer.PushConsumer} receives messages, as a member of a group.
 *   <li>{@link io.ringmq.client.simple.SimpleConsumer} receives messages on request, and acknowledges each.
 *   <li>{@link io.ringmq.client.reader.Reader} reads queues by offset.
 *   <li>{@link io.ringmq.client.transaction.TransactionalProducer} sends messages that appear together with a change elsewhere.
 *   <li>{@link io.ringmq.client.request.Requester} sends messages and waits for replies, and
 *       {@link io.ringmq.client.request.Replier} gives them.
 *   <li>{@link io.ringmq.client.table.Tables} reads, writes and watches tables, and commits writes together with messages.
 *   <li>{@link io.ringmq.client.admin.Admin} manages topics, tables, groups, offsets and users.
 * </ul>
 *
 * <p>An {@link io.ringmq.client.intercept.Interceptor} observes producers and consumers, for metrics and tracing.
 *
 * <p>Whatever fails does so with a {@link io.ringmq.client.route.ClientException}. Wrong arguments are told by an
 * {@link java.lang.IllegalArgumentException}, null by a {@link java.lang.NullPointerException}, and a builder without something
 * that is required by an {@link java.lang.IllegalStateException}.
 */
@NullMarked
package io.ringmq.client;

import org.jspecify.annotations.NullMarked;
