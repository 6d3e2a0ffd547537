package io.ringmq.chaos.kubernetes;

import static io.ringmq.chaos.kubernetes.Release.CHART;
import static io.ringmq.chaos.kubernetes.Release.KUBECTL;
import static io.ringmq.chaos.kubernetes.Release.NODES;

/** The scenarios in which an operator changes the release. */
final class Changes {
    private static final String SMALL = "resources.limits.cpu=500m,resources.limits.memory=512Mi,"
            + "resources.requests.cpu=500m,resources.requests.memory=512Mi";
    private static final int HEAVIER_PAUSE_MS = 5;

    private Changes() {}

    static void renew(Trial trial) {
        trial.load();
        String containers = trial.release.containers();
        String name = "name-" + trial.await.clock().millis() + ".test";
        trial.measure(() -> {
            trial.shell.run(Release.upgrade("'tls.extraNames={" + name + "}'"));
            for (int node = 0; node < 3; node++) {
                trial.shell.until("openssl s_client -connect " + Release.GATEWAY + ":3102" + node + " -CAfile "
                        + trial.release.authority() + " -verify_hostname " + name + " -verify_return_error -brief");
            }
        });
        Shell.check(trial.release.containers().equals(containers), "a node has restarted");
    }

    static void upgrade(Trial trial) {
        roll(trial, () -> trial.shell.run(Release.upgrade(otherImage(trial))));
    }

    static void rollBack(Trial trial) {
        trial.load();
        String image = "helm get manifest ringmq -n mq --revision $(($(helm history ringmq -n mq --max 1 -o yaml"
                + " | sed -n 's/.*revision: //p') - %d)) | grep image:";
        if (trial.shell.run(image.formatted(0)).equals(trial.shell.run(image.formatted(1)))) {
            upgrade(trial);
        }
        roll(trial, () -> trial.shell.run("helm rollback ringmq -n mq"));
    }

    /** Makes a change that must replace every pod and keep the Secrets. */
    private static void roll(Trial trial, Runnable change) {
        trial.load();
        String secrets = KUBECTL + "get secret ringmq-auth ringmq-authority -o 'jsonpath={..data}' | sha256sum";
        String secretsBefore = trial.shell.run(secrets);
        String containers = trial.release.containers();
        trial.measure(() -> {
            change.run();
            trial.release.awaitRollout();
        });
        for (String container : trial.release.containers().split(" ", -1)) {
            Shell.check(!containers.contains(container), "a pod was not replaced");
        }
        Shell.check(trial.shell.run(secrets).equals(secretsBefore), "the Secrets have changed");
    }

    private static String otherImage(Trial trial) {
        boolean next =
                trial.release.field("ringmq-2", "spec.containers[0].image").endsWith(":next");
        return next ? "image.tag=" : "image.tag=next";
    }

    /** The StatefulSet stops pod 2 although pod 0 is down. The messages must keep flowing until pod 0 is back. */
    static void upgradeDegraded(Trial trial) {
        Shell shell = trial.shell;
        roll(trial, () -> {
            String host = trial.release.field("ringmq-0", "spec.nodeName");
            String image = otherImage(trial);
            shell.run("kubectl cordon " + host + " && " + KUBECTL + "delete pod ringmq-0");
            shell.until(KUBECTL + "get statefulset ringmq | grep 2/3");
            shell.refused(Release.upgrade(image), "only 2 of 3 are ready");
            String running = trial.release.containers();
            String permission =
                    shell.run("{ " + Release.upgrade(image) + " 2>&1 || true; } | grep -o 'upgradeUnready=[0-9]*'");
            shell.run(Release.upgrade(image + "," + permission));
            shell.run(KUBECTL + "rollout restart statefulset/ringmq");
            trial.await.pause(Faults.DOWNTIME.multipliedBy(3).dividedBy(2));
            trial.load().awaitFlowing();
            Shell.check(trial.release.containers().equals(running), "a second node has stopped");
            trial.note("with pod 0 down for a minute: "
                    + shell.run(
                            KUBECTL + "get pods " + NODES + "--no-headers | awk '{ print $1, $3 }' | paste -s -d ,"));
            shell.run("kubectl uncordon " + host);
        });
    }

    static void reinstall(Trial trial) {
        Shell shell = trial.shell;
        String values = trial.release.file("values.yaml").toString();
        String install = "helm install ringmq -n mq " + CHART + " -f " + values;
        roll(trial, () -> {
            shell.run("helm get values ringmq -n mq -o yaml >" + values);
            shell.run("helm uninstall ringmq -n mq");
            shell.until("[ -z \"$(" + KUBECTL + "get pods " + NODES + "-o name)\" ]");
            shell.refused(install + " --set replicas=5", "replicas cannot change from 3 to 5");
            shell.run(install);
        });
    }

    /** The nodes have the default options of Java. They stay small, so that a repeated run continues with the same processes. */
    static void small(Trial trial) {
        trial.stopLoad();
        trial.release.ensureInstalled();
        trial.shell.run(Release.upgrade(SMALL) + " --set-json 'javaOptions=[]'");
        trial.release.awaitRollout();
        String containers = trial.release.containers();
        Load load = trial.startLoad(HEAVIER_PAUSE_MS);
        load.measure(() -> trial.await.pause(trial.soakTime)).forEach(trial::note);
        load.checkStored();
        Shell.check(trial.release.containers().equals(containers), "a node has restarted");
        trial.stopLoad();
    }

    static void addRing(Trial trial) {
        Load load = trial.load();
        long rings = trial.shell
                .run(KUBECTL + "get service ringmq -o 'jsonpath={..name}' | grep -o ring-")
                .lines()
                .count();
        String ring = "ring-" + rings;
        roll(trial, () -> {
            trial.shell.run(Release.upgrade("rings." + ring + "=" + (10911 + 10 * rings)));
            trial.release.awaitRollout();
            trial.shell.run(trial.release.commandLine("cluster spread --yes " + load.topics() + " --unordered "
                    + load.topics().replace(' ', ',')));
            for (String topic : load.topics().split(" ", -1)) {
                trial.shell.until(trial.release.commandLine("consume " + topic + " --from -1 --format %r")
                        + " | grep -x " + ring);
            }
        });
        trial.shell.refused("helm rollback ringmq -n mq", "the messages of " + ring + " would become unreachable");
        trial.load().awaitFlowing();
    }
}
