package io.ringmq.examples;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.intercept.Interceptor;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.opentelemetry.OpenTelemetryInterceptor;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Sends an invoice for each order, in the order's trace, until its input ends. Needs the topics {@code orders} and {@code
 * invoices}, and records spans if it runs with OpenTelemetry's Java agent.
 */
public final class OpenTelemetryExample {
    private OpenTelemetryExample() {}

    public static void main(String[] args) throws IOException {
        String nameservers = args.length > 0 ? args[0] : "127.0.0.1:9876";
        Interceptor telemetry = new OpenTelemetryInterceptor(GlobalOpenTelemetry.get());
        try (Producer producer = Producer.builder()
                        .nameservers(nameservers)
                        .interceptor(telemetry)
                        .build();
                PushConsumer consumer = PushConsumer.builder()
                        .nameservers(nameservers)
                        .group("invoicing")
                        .subscribe("orders", "*")
                        .startAt(StartPosition.EARLIEST)
                        .interceptor(telemetry)
                        .listener(order -> {
                            producer.send(Message.of("invoices", "invoice for " + order.text()));
                            return ConsumeOutcome.CONSUMED;
                        })
                        .start()) {
            System.out.println("Sending invoices. End with Ctrl-D.");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
