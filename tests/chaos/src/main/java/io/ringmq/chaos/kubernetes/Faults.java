package io.ringmq.chaos.kubernetes;

import static io.ringmq.chaos.kubernetes.Release.KUBECTL;

import java.time.Duration;
import java.util.List;

/** The scenarios in which something happens to the leader. */
final class Faults {
    /** Longer than the clients' intervals for routes and heartbeats. */
    static final Duration DOWNTIME = Duration.ofSeconds(40);

    private Faults() {}

    static void killLeader(Trial trial) {
        String pod = leader(trial);
        trial.measure(() -> {
            kill(pod);
            trial.shell.until(KUBECTL + "get pod " + pod + " | grep 0/1");
            trial.release.awaitRollout();
        });
    }

    static void deleteLeader(Trial trial) {
        String pod = leader(trial);
        trial.measure(() -> {
            trial.shell.run(KUBECTL + "delete pod " + pod);
            trial.release.awaitRollout();
        });
    }

    static void drain(Trial trial) {
        String host = trial.release.field(leader(trial), "spec.nodeName");
        String other = trial.release.field(trial.release.podInZone("c"), "spec.nodeName");
        trial.measure(() -> {
            trial.shell.run("kubectl drain " + host + " --delete-emptydir-data");
            trial.shell.refused(
                    "kubectl drain " + other + " --delete-emptydir-data --timeout 12s", "disruption budget");
            trial.load().awaitFlowing();
            trial.shell.run("kubectl uncordon " + host + " " + other);
            trial.release.awaitRollout();
        });
    }

    static void loseVolume(Trial trial) {
        String pod = leader(trial);
        String volume = KUBECTL + "get pvc data-" + pod + " -o 'jsonpath={.spec.volumeName}'";
        String before = trial.shell.run(volume);
        trial.measure(() -> {
            trial.shell.run(KUBECTL + "delete pvc/data-" + pod + " pod/" + pod + " --wait=false");
            kill(pod);
            trial.shell.until("volume=$(" + volume + "); [ -n \"$volume\" ] && [ $volume != " + before + " ]");
            trial.release.awaitRollout();
        });
    }

    static void loseHost(Trial trial) {
        String pod = leader(trial);
        String host = trial.release.field(pod, "spec.nodeName");
        trial.measure(() -> {
            trial.shell.run("tests/kubernetes/cluster lose-host " + host);
            trial.shell.until("kubectl get node " + host + " | grep NotReady");
            trial.load().awaitFlowing();
            trial.shell.run("tests/kubernetes/cluster add-host b");
            trial.shell.run("kubectl delete node " + host);
            trial.shell.run(KUBECTL + "delete pvc data-" + pod + " --wait=false");
            trial.shell.run(KUBECTL + "delete pod " + pod + " --force");
            trial.release.awaitRollout();
        });
    }

    static void loseHostBehindHaproxy(Trial trial) {
        trial.stopLoad();
        trial.release.ensureInstalled();
        trial.shell.refused(Release.upgrade("haproxy.enabled=true,haproxy.standby=false"), "no proxy is ready");
        trial.shell.run(Release.upgrade("haproxy.enabled=true,haproxy.standby=true"));
        trial.shell.run(KUBECTL + "rollout status daemonset/ringmq-haproxy");
        trial.shell.run(Release.upgrade("haproxy.standby=false"));
        loseHost(trial);
        trial.stopLoad();
        trial.shell.run(Release.upgrade("haproxy.enabled=false"));
    }

    /** Starts the load, and returns the leader's pod. */
    private static String leader(Trial trial) {
        trial.load();
        return trial.release.chooseLeader();
    }

    /** Kills a node's process. This program shares a PID namespace with the cluster, so it sees no other processes. */
    private static void kill(String pod) {
        List<ProcessHandle> found = ProcessHandle.allProcesses()
                .filter(process -> List.of(process.info().arguments().orElse(new String[0]))
                        .contains("--set=advertisedAddress=" + pod + ".mq.svc"))
                .toList();
        Shell.check(found.size() == 1 && found.get(0).destroyForcibly(), pod + " has the processes " + found);
    }
}
