package io.ringmq.bench.load.main;

import io.ringmq.bench.load.client.Endpoint;
import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.etcd.EtcdClient;
import io.ringmq.bench.load.feature.FeatureClient;
import io.ringmq.bench.load.grpc.GrpcClient;
import io.ringmq.bench.load.grpc.GrpcFeatures;
import io.ringmq.bench.load.kafka.KafkaClient;
import io.ringmq.bench.load.nats.NatsClient;
import io.ringmq.bench.load.ringmq.RingMqClient;
import io.ringmq.bench.load.ringmq.RingMqFeatures;
import io.ringmq.bench.load.rocketmq.RocketMqClient;
import io.ringmq.bench.load.rocketmq.RocketMqFeatures;
import java.time.Clock;

/** The client libraries; one of them is on the class path. */
enum ClientKind {
    ROCKETMQ {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return new RocketMqClient(endpoint);
        }

        @Override
        FeatureClient connectForFeatures(Endpoint endpoint, String group)
                throws SendFailedException, InterruptedException {
            return new RocketMqFeatures(endpoint, group, Clock.systemUTC());
        }
    },
    GRPC {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return new GrpcClient(endpoint);
        }

        @Override
        FeatureClient connectForFeatures(Endpoint endpoint, String group) throws SendFailedException {
            return new GrpcFeatures(endpoint);
        }
    },
    RINGMQ {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return RingMqClient.plain(endpoint);
        }

        @Override
        FeatureClient connectForFeatures(Endpoint endpoint, String group) {
            return new RingMqFeatures(endpoint, group);
        }
    },
    RINGMQ_IDEMPOTENT {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return RingMqClient.idempotent(endpoint);
        }
    },
    RINGMQ_COMPRESSING {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return RingMqClient.compressing(endpoint);
        }
    },
    ETCD {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return new EtcdClient(endpoint);
        }
    },
    KAFKA {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return new KafkaClient(endpoint, false);
        }
    },
    KAFKA_RECOMMENDED {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return new KafkaClient(endpoint, true);
        }
    },
    NATS {
        @Override
        LoadClient connect(Endpoint endpoint) {
            return new NatsClient(endpoint);
        }
    };

    abstract LoadClient connect(Endpoint endpoint);

    /** @param group a name that no other client has */
    FeatureClient connectForFeatures(Endpoint endpoint, String group) throws SendFailedException, InterruptedException {
        throw new IllegalArgumentException("features are for the clients ROCKETMQ, GRPC and RINGMQ");
    }
}
