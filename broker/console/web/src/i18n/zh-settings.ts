/** The descriptions of the settings in Simplified Chinese. A test compares the keys with docs/reference/configuration.md. */
export const zhSettings: Record<string, string> = {
  clusterName: "客户端和工具看到的集群名称，所有节点必须一致。",
  nodeId: "此节点的 ID，须列在 members 中。",
  members:
    "各节点及其 Raft 地址，所有节点的写法必须一致。复制环以这些成员启动；此后成员关系保存在各复制环的日志中，用 ringmq admin 修改。",
  join: "在将由 ringmq admin 加入现有复制环的新节点上设置。节点以空数据启动并等待。members 中须列出它和这些复制环的节点。加入后此项被忽略。",
  rings:
    "此节点上的复制环及各自的客户端端口。同一复制环的所有节点都须列出它，端口可以不同。按机房分配队列的消费者可使用 room@name 形式的名称。",
  dataDir: "此节点所有复制环的日志和状态所在的目录，不可在节点之间共用。",
  rejoinVolume:
    "dataDir 所在卷的挂载点。设置后，丢失数据的节点会自行重新加入复制环；卷未挂载，或 rings 缺少已存储且未退役的复制环时，节点不会启动。",
  supervised: "节点以退出码 75 退出后，systemd 或容器引擎是否会重启它。从控制台重启节点需要此项。",
  stopWaitSec: "收到 SIGTERM 后，节点等待其复制环可以缺少它的最长秒数，之后才开始排空客户端。",
  stopDrainSec:
    "收到 SIGTERM 后，节点继续为客户端服务的最长秒数，应大于客户端拉取路由的间隔。0 表示立即退出，不考虑 stopWaitSec。",
  adminKeyFile:
    "用于签名 ringmq admin 请求的密钥文件：至少 32 个字符，所有节点一致，仅属主和属组可访问。没有它，节点会拒绝管理请求。",
  bindAddress:
    "客户端端口和 Raft 端口的监听地址，0.0.0.0 表示所有地址。默认值使未配置的节点不暴露于网络；若 members 有多个节点且此节点使用网络地址，则不接受默认值。",
  advertisedAddress:
    "客户端访问此节点的地址，会注册到 NameServer，并写入消息 ID。auto 表示：bindAddress 为单个地址时取该地址，否则取 members 中此节点的主机。",
  ringAddress:
    "向原生客户端公布的复制环负载均衡或浮动地址。不带端口时，各复制环使用自己的客户端端口。复制环所有运行中的节点都设置后才生效。",
  externalAddress: "外部客户端访问此节点的地址。设置后会开放外部端口；不带端口时即指这些端口。该名称不必可解析。",
  externalRingAddress: "与 ringAddress 相同，但用于外部的原生客户端。需要 externalAddress 和 ringAddress。",
  externalPortOffset: "复制环或内嵌 NameServer 的外部端口等于其自身端口加上此数。",
  unreadyDisconnectSec:
    "副本不再就绪后，经过多少秒关闭一次其客户端端口上的连接。适用于不主动断开连接的负载均衡器，取值应大于负载均衡器发现故障所需的时间。计划内停止不计。0 表示禁用。",
  namesrvAddr: "所有 NameServer。节点分别向每一个注册，因此一个故障不会拖慢其他。",
  embeddedNamesrvPort:
    "在此进程中运行 NameServer，监听 bindAddress 的此端口。所有节点的 namesrvAddr 都须列出它。none 表示 NameServer 在其他节点或独立进程中运行。",
  grpcPort:
    "RocketMQ 5.x 客户端使用的端口，通常为 8081。它服务集群的所有复制环，监听 bindAddress，接受明文和 TLS；tlsMode=enforcing 时只接受 TLS。",
  ioThreads: "网络事件循环的数量，由进程中的所有复制环共用。",
  workerThreads: "每个复制环中处理读盘请求的线程数。",
  maxConnections: "每个复制环的最大客户端连接数。文件句柄上限或堆过小时会自动降低。",
  maxRequestBytesInFlight:
    "每个复制环正在接收和处理的请求的最大字节数。超过后，节点暂停读取占用这些字节的连接。gRPC 端口的上限相同，但至少为 32MiB。auto 表示随堆大小而定。",
  maxLongPolls: "每个复制环中等待新消息的拉取请求的最大数量。更多需要等待的拉取会以 SYSTEM_BUSY (2) 被拒绝。",
  tlsMode:
    "客户端端口、节点间端口和内嵌 NameServer 端口的 TLS。disabled：仅明文；permissive：同一端口同时接受 TLS 和明文；enforcing：仅 TLS。",
  tlsCertificate:
    "PEM 文件，包含此节点的证书及其后的中间证书。证书须包含 advertisedAddress 和 members 中此节点的主机。证书和私钥可在不重启的情况下替换。",
  tlsKey: "对应私钥的 PEM 文件，格式为 PKCS#8、PKCS#1 或 SEC1，不带密码，仅属主可读。",
  tlsTrusted: "用于验证其他节点、NameServer 和客户端的 CA 证书的 PEM 文件。节点间使用 TLS 时必填。",
  tlsClientCertificates: "客户端是否必须出示由 tlsTrusted 中的 CA 签发的证书（双向 TLS）。",
  tlsBetweenNodes: "此节点连接 NameServer 和其他节点时是否使用 TLS。tlsMode 为 enforcing 时 auto 即为 true。",
  accessControl:
    "请求的认证与授权。disabled：不检查；permissive：只记录违规；enforcing：拒绝违规。需要 adminKeyFile，也适用于内嵌 NameServer。默认值仅在回环地址上有效，使用其他 bindAddress 时必须设置此项。",
  superUserFile:
    "包含 accessKey: NAME 和 secretKey: SECRET 两行的文件，仅属主和属组可访问。没有用户的复制环会创建这个超级用户。",
  secondAdminKeyFile: "同样被接受的第二个管理密钥，供轮换密钥期间使用。",
  proxyProtocolFrom:
    "可以向复制环发送 PROXY 协议头（版本 1 或 2）的负载均衡器。该协议头可省略，且可声明任意客户端地址。来自其他地址的协议头会导致连接被关闭。",
  authProxyFrom:
    "为控制台和 HTTP API 认证人员的反向代理。这些地址上的任何程序都能以任意用户的身份操作。需要 accessControl。",
  authProxyUserHeader: "authProxyFrom 中的代理用来给出人员名称的请求头，该人员以同名用户的身份操作。",
  authProxyGroupsHeader: "authProxyFrom 中的代理用来列出人员所属组的请求头。",
  authProxyGroupsSeparator:
    "authProxyGroupsHeader 中各组之间的分隔符。auto 表示：对 authentik 的 X-authentik-groups 使用竖线，其余使用逗号。",
  authProxyGroups: "没有同名用户的人员所对应的用户。采用第一个包含其所属组的条目。",
  authProxyHosts:
    "浏览器访问 authProxyFrom 中的代理所用的名称。通过回环地址且不使用 TLS 的代理需要此项，因为其他名称可能是 DNS 重绑定。",
  maxConnectionsPerAddress:
    "一个 IP 地址到此节点上一个复制环的最大连接数，更多的连接会被关闭。此项和各项按用户的限制仅在 accessControl=enforcing 时生效。",
  maxConnectionsPerUser: "一个用户到此节点上一个复制环的最大连接数。更多连接上的请求会以 SYSTEM_BUSY (2) 被拒绝。",
  maxRequestsPerUser: "一个用户每秒向此节点上一个复制环发出的最大请求数。更多的请求会以 SYSTEM_BUSY (2) 被拒绝。",
  maxBytesPerUser: "与 maxRequestsPerUser 相同，但限制的是请求体和响应体每秒的字节数。",
  httpPort: "指标、健康检查和控制台的端口，通常为 5557。它监听 bindAddress，并遵循 tlsMode。",
  healthPort: "bindAddress 上供探针使用的端口，只提供 /live、/ready 和 /health，不使用 TLS，也不含详情。",
  metricsMaxNames:
    "每个指标、每个复制环中拥有独立时间序列的主题、消费组或二者组合的最大数量，其余的合并求和。accessControl=enforcing 时，只有带指标令牌的抓取才能看到名称。",
  zone: "此节点所在的可用区或机架。同一可用区的消费者从它读取，不同可用区之间的复制会被压缩，指标和控制台也会显示它。",
  zoneNetworks:
    "按地址确定客户端的可用区，例如 10.0.0.0/20=a,10.0.16.0/20=b。以包含该地址的最小网段为准。消费者从本可用区的副本读取。",
  compressBetweenZones: "此节点与其他可用区的节点之间传输日志条目和快照时是否压缩。",
  maxMessageBytes: "消息体以及批量消息体的最大大小，不超过 segmentBytes 减 1 MiB。",
  autoCreateTopicEnable: "向未知主题发送时是否自动创建该主题。与 RocketMQ 一样，以默认主题 TBW102 为模板。",
  defaultTopicQueueNums: "TBW102 的队列数，也是自动创建的主题的队列数上限。",
  autoCreateSubscriptionGroup: "未知消费组的第一次心跳是否会创建该消费组。",
  groupExpirySec: "空闲消费组经过多少秒后过期，由运维人员创建的除外。0 表示永不过期。",
  messageDelayLevel:
    "从级别 1 开始的各延迟级别的时长，所有节点必须一致。修改只影响新消息，它们在同级别已在等待的消息之后投递。",
  timerMaxDelaySec: "定时消息的最大延迟秒数，所有节点必须一致。",
  transactionCheckInterval:
    "两次回查未决事务之间的毫秒数。低于 5000 时，所有节点重启后，回查次数可能在原生生产者重新连接之前耗尽。",
  offsetCommitIntervalMs: "消费位点的提交在合并为一条记录复制之前收集多长时间。",
  followerReadBytes: "落后超过此字节数的消费者会被引导到从节点，追近后再回到主节点。",
  flush:
    "sync：多数节点已写入磁盘（fsync）后才确认发送。async：多数节点已写入页缓存即确认，每 500 毫秒刷盘一次。使用 async 时，多数节点同时断电可能丢失已确认的消息，少数节点断电则不会。",
  segmentBytes: "日志段文件的大小。它决定物理位点，因此所有节点必须一致，且永远不能修改。",
  stateMemoryBytes: "一个复制环尚未刷盘的状态可使用的内存，用满后状态会被刷盘。auto 表示随堆大小而定。",
  stateFlushIntervalMs:
    "复制环状态两次刷盘之间的最长时间。日志每增长 64 MiB 也会刷盘（每秒检查一次）。二者共同限制崩溃后需要重放的日志量。",
  snapshotEveryBytes: "日志增长多少字节后复制环生成快照。被两个快照覆盖的日志可以删除，落后更多的副本必须安装快照。",
  snapshotEveryMinutes: "有写入的复制环两次快照之间的最长分钟数。",
  snapshotCopyBytesPerSecond:
    "严重落后的副本从主节点复制日志和状态的最高速率。复制拖慢生产者时，速率最低降至此值的四分之一。",
  skipEntries: "要跳过的日志条目，按节点日志中打印的形式填写，所有节点必须一致。这是处理无法应用的条目的最后手段。",
  fileReservedTime: "无人需要的消息保留的小时数。各节点的配置文件不同时，以最大值为准。",
  defaultTopicRetention: "在没有自己保留时间的主题中，消息达到此时长即被删除，即使仍有消费组需要它们。",
  deleteWhen: "每天在哪些小时（按本机时区）删除早于 fileReservedTime 的消息。",
  maxLogBytes:
    "一个复制环日志的最大大小。超出部分的消息视为早于 fileReservedTime，其中仍被需要的会移入消息包。各节点的配置文件不同时，以最大值为准。",
  diskMaxUsedSpaceRatio: "磁盘使用率超过此百分比时，所有消费组都已消费完的消息不论新旧都会被删除。",
  diskSpaceCleanForciblyRatio:
    "磁盘使用率超过此百分比时，主节点将角色移交给有空间的节点。若多数节点都已超过，则删除只有过期消费组需要的消息。100 表示禁用。",
  diskSpaceWarningLevelRatio: "磁盘使用率超过此百分比时，拒绝向占用最多的主题发送。100 表示禁用。",
  minFreeDiskBytes:
    "dataDir 的可用空间低于此值时，节点拒绝消息并报告原因；读取、提交位点和删除不受影响。节点在文件 disk.reserve 中预留此空间的一半（最多 128 MiB），以防其他程序写满磁盘。",
  backupUrl:
    "复制环的备份位置，所有节点必须一致。选项为 ?region=NAME&endpoint=URL&pathStyle=BOOLEAN&tlsTrusted=FILE&credentials=SOURCE，其中 SOURCE 为 environment（默认）、profile、instance、container 或 web-identity。若为目录，须由所有节点共享。",
  backupWindowHours: "复制环最多可以恢复到多久以前。更早的恢复点会从备份中删除。",
  backupIntervalMs: "两个恢复点之间的毫秒数。每个恢复点每个复制环需要向存储发出一次请求。",
  backupWhenDiskFull:
    "尚未备份或归档的日志写满磁盘时如何处理。refuse：保留日志并拒绝消息。gap：超过 diskSpaceCleanForciblyRatio 后删除日志（仍被需要的消息除外），备份和归档将缺少该时段。",
  archiveUrl: "保留时间较长的主题的归档位置，所有节点必须一致。none 表示归档到 backupUrl。",
  electionTimeoutMs:
    "从节点与主节点失去联系多久后发起选举。端口已关闭的主节点会被立即替换。未设置此项时，超时会升至节点近期最长停顿的两倍。一旦设置（即使是 500），除非同时设置 maxElectionTimeoutMs，否则保持固定。",
  maxElectionTimeoutMs: "发生停顿后选举超时可以升到的上限。低于 electionTimeoutMs 时不起作用。",
  electionJitterMs: "选举前额外的随机延迟，使两个节点很少同时成为候选者。",
  heartbeatsPerElectionTimeout: "主节点在一个 electionTimeoutMs 内发送的心跳次数。",
  maxBatchBytes: "合并到一个 Raft 条目中的请求的最大大小。更大的请求单独成为一个条目。",
  maxBatchesInFlight:
    "每个复制环同时在途的 Raft 条目的最大数量。达到上限后，新请求合并到下一个条目。设置任何值（即使是 2）还会关闭节点饱和时的延迟处理。",
  maxPendingBytes:
    "每个复制环中等待复制的请求的最大字节数。超过后发送会以 SYSTEM_BUSY (2) 被拒绝。auto 表示随堆大小而定。",
  maxTransferCountOnMessageInMemory: "对原生客户端一次拉取的响应中最多包含的消息数。",
  maxTransferBytesOnMessageInMemory: "对原生客户端一次拉取的响应中消息的最大字节数，单条更大的消息除外。",
  watchQueues: "原生 Push 消费者是否获得监视队列，从而在几秒内跟随新的主节点。",
};
