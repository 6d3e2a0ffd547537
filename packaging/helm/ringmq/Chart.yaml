apiVersion: v2
name: ringmq
description: A RocketMQ broker that is replicated with Raft
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.31.0-0"
keywords: [rocketmq, messaging, raft]
