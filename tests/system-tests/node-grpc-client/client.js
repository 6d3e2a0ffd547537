'use strict';

// Makes one call of rocketmq-client-nodejs for each line of standard input. StockGrpcClient in stock-programs describes the commands and
// the events. Clients have their default settings, but for --tls true.
//
//   node client.js --endpoints ADDRESS [--user NAME --secret SECRET] [--tls true]

const readline = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { crc32 } = require('@node-rs/crc32');
const {
  ConsumeResult,
  ConsumeResultSuspend,
  FilterExpression,
  LitePushConsumerBuilder,
  OffsetOption,
  Producer,
  PushConsumer,
  SimpleConsumer,
} = require('rocketmq-client-nodejs');
const { FilterType, TransactionResolution } = require('rocketmq-client-nodejs/proto/apache/rocketmq/v2/definition_pb');

const ID_PROPERTY = 'systest_id';
const LONG_POLL_MS = 5000;
const SLOW_MS = 3000;
const SUSPENSION_MS = 2000;

function optionsOf(words) {
  const options = {};
  for (let i = 0; i < words.length; i += 2) {
    options[words[i].substring(2)] = words[i + 1];
  }
  return options;
}

function emit(event, fields) {
  const texts = Object.entries(fields).map(([name, value]) => [name, String(value ?? '')]);
  process.stdout.write(JSON.stringify({ event, t: Date.now(), ...Object.fromEntries(texts) }) + '\n');
}

const { endpoints, user, secret, tls } = optionsOf(process.argv.slice(2));
const configuration = {
  endpoints,
  namespace: '',
  sslEnabled: tls === 'true',
  sessionCredentials: user && { accessKey: user, accessSecret: secret },
};

const producers = new Map();
const consumers = new Map();
const timed = new Map();
const received = new Map();
const suspended = new Set();
let release;
const released = new Promise(resolve => (release = resolve));

const idOf = message => message.properties.get(ID_PROPERTY);

function subscriber({ group, topic, tags, sql }) {
  const filter = sql ? new FilterExpression(sql, FilterType.SQL) : (tags ?? '*');
  return { ...configuration, consumerGroup: group, subscriptions: new Map([[topic, filter]]) };
}

function report(name, message) {
  emit('consumed', {
    name,
    id: idOf(message),
    msgId: message.messageId,
    tag: message.tag,
    keys: message.keys.join(' '),
    group: message.messageGroup,
    n: message.properties.get('n'),
    attempt: message.deliveryAttempt,
    bodyCrc: crc32(message.body),
  });
}

function compose({ topic, id, tag, group, lite, at, priority, n, fate, outcome }) {
  const properties = Object.entries({ [ID_PROPERTY]: id, n, fate, outcome }).filter(([, value]) => value);
  return {
    topic,
    tag,
    keys: [id],
    properties: new Map(properties),
    body: Buffer.from(`body of ${id}`),
    messageGroup: group,
    liteTopic: lite,
    deliveryTimestamp: at && new Date(Number(at)),
    priority: priority && Number(priority),
  };
}

async function check(message) {
  emit('checked', { id: idOf(message) });
  return message.properties.get('outcome') === 'commit' ? TransactionResolution.COMMIT : TransactionResolution.ROLLBACK;
}

async function consume(options, message) {
  const since = Date.now();
  report(options.name, message);
  const fate = message.properties.get('fate');
  await sleep(Number(options['work-ms'] ?? 0));
  if (fate === 'hold') {
    await released;
  }
  emit('left', { name: options.name, id: idOf(message), since });
  return fate === 'fail' ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
}

async function consumeLite(name, message) {
  const since = Date.now();
  const fields = { name, lite: message.liteTopic, id: idOf(message) };
  emit('consumed', { ...fields, offset: message.offset, attempt: message.deliveryAttempt });
  const fate = message.properties.get('fate');
  if (fate === 'slow') {
    await sleep(SLOW_MS);
  }
  emit('left', { ...fields, since });
  if (fate === 'suspend' && !suspended.has(`${name}/${fields.id}`)) {
    suspended.add(`${name}/${fields.id}`);
    return ConsumeResultSuspend.of(SUSPENSION_MS);
  }
  return fate === 'fail' ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
}

const starts = {
  last: () => OffsetOption.LAST_OFFSET,
  min: () => OffsetOption.MIN_OFFSET,
  max: () => OffsetOption.MAX_OFFSET,
  offset: OffsetOption.ofOffset,
  tail: OffsetOption.ofTailN,
  time: OffsetOption.ofTimestamp,
};

const commands = {
  async producer({ topic }) {
    const producer = new Producer({ ...configuration, topic, checker: { check } });
    await producer.startup();
    producers.set(topic, producer);
  },

  async send(options) {
    const producer = producers.get(options.topic);
    const transaction = options.outcome && producer.beginTransaction();
    const receipt = await producer.send(compose(options), transaction);
    if (options.at) {
      timed.set(options.id, receipt);
    }
    if (options.end === 'true') {
      await (options.outcome === 'commit' ? transaction.commit() : transaction.rollback());
    }
    return receipt.messageId;
  },

  async recall({ topic, id }) {
    return (await producers.get(topic).recallMessage(topic, timed.get(id).recallHandle)).messageId;
  },

  async push(options) {
    const messageListener = { consume: message => consume(options, message) };
    await new PushConsumer({ ...subscriber(options), messageListener }).startup();
  },

  async release() {
    release();
  },

  async simple(options) {
    const consumer = new SimpleConsumer({ ...subscriber(options), awaitDuration: LONG_POLL_MS });
    await consumer.startup();
    consumers.set(options.name, consumer);
  },

  async receive({ name, max, 'invisible-ms': invisibleMs }) {
    const messages = await consumers.get(name).receive(Number(max), Number(invisibleMs));
    for (const message of messages) {
      received.set(`${name}/${idOf(message)}`, message);
      report(name, message);
    }
    return messages.map(idOf).join(',');
  },

  async ack({ name, id }) {
    await consumers.get(name).ack(received.get(`${name}/${id}`));
  },

  async hide({ name, id, 'invisible-ms': invisibleMs }) {
    await consumers.get(name).changeInvisibleDuration(received.get(`${name}/${id}`), Number(invisibleMs));
  },

  async 'lite-push'({ name, group, topic }) {
    const consumer = await new LitePushConsumerBuilder()
      .setClientConfiguration(configuration)
      .setConsumerGroup(group)
      .bindTopic(topic)
      .setMessageListener({ consume: message => consumeLite(name, message) })
      .build();
    consumers.set(name, consumer);
  },

  async 'lite-subscribe'({ name, lite, start }) {
    const [kind, value] = start?.split(':') ?? [];
    await consumers.get(name).subscribeLite(lite, kind && starts[kind](Number(value)));
  },

  async 'lite-unsubscribe'({ name, lite }) {
    await consumers.get(name).unsubscribeLite(lite);
  },

  async 'lite-set'({ name }) {
    return [...consumers.get(name).getLiteTopicSet()].sort().join(',');
  },

  async 'lite-close'({ name }) {
    await consumers.get(name).close();
  },
};

const causes = error => (error.cause ? `${error} <- ${causes(error.cause)}` : String(error));

readline
  .createInterface({ input: process.stdin })
  .on('line', line => {
    const [command, ...words] = line.split('\t');
    const options = optionsOf(words);
    commands[command](options).then(
      result => emit('answer', { call: options.call, result }),
      error => emit('answer', { call: options.call, error: causes(error) }),
    );
  })
  .on('close', () => process.exit(0));
