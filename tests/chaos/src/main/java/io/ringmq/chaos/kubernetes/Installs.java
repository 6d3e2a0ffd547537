package io.ringmq.chaos.kubernetes;

import static io.ringmq.chaos.kubernetes.Release.CHART;

import java.util.List;

/** The scenarios that install a release of their own, without load. */
final class Installs {
    private Installs() {}

    static void plain(Trial trial) {
        Shell shell = trial.shell;
        trial.stopLoad();
        trial.release.createNamespace("first");
        long startMs = trial.await.clock().millis();
        List<String> commands = shell.run("helm install first -n first " + CHART)
                .lines()
                .map(String::strip)
                .filter(line -> line.matches("kubectl .* (rollout|exec) .*"))
                .toList();
        shell.run(commands.get(0));
        trial.note("ready after " + (trial.await.clock().millis() - startMs) / 1000 + " s");
        String consumed = shell.run(String.join("\n", commands.subList(1, commands.size())));
        Shell.check(consumed.endsWith("hello"), "the commands of the notes printed: " + consumed);
        shell.run("helm test first -n first");
        String zones = shell.run("kubectl -n first exec first-ringmq-0 -- java @raft-admin status --json"
                + Release.TRUST + " | grep -o '\"zone\" *: *\"[^\"]*' | sed 's/.*\"//' | sort -u | paste -s -d ' '");
        Shell.check(zones.equals("a b c"), "the nodes are in the zones " + zones);
        refusals(shell);
        remove(shell, "first");
    }

    private static void refusals(Shell shell) {
        String upgrade = "helm upgrade first -n first " + CHART + " --set ";
        shell.refused(upgrade + "replicas=5", "replicas cannot change from 3 to 5");
        shell.refused(upgrade + "tls.enabled=false", "would not trust each other");
        shell.refused(upgrade + "auth.existingSecret=other", "the admin key in that Secret");
        shell.refused(upgrade + "storage.size=60Gi", "edit its claim");
        shell.refused(upgrade + "settings.segmentBytes=64MiB", "offsets in the log");
        shell.refused(upgrade + "rings.ring-0=null,rings.other=10921", "rings lacks ring-0");
        shell.refused(upgrade + "rings.ring-0=10921", "rings.ring-0 cannot change from 10911");
    }

    /** Installs as Argo CD and kustomize do. This cluster has no load balancers, so the test gives each Service an address. */
    static void rendered(Trial trial) {
        Shell shell = trial.shell;
        trial.stopLoad();
        trial.release.createNamespace("second");
        String kubectl = "kubectl -n second ";
        String template = "helm template ringmq -n second " + CHART + " --skip-tests --set " + Release.QUICK_START
                + ",networkPolicy.enabled=true,"
                + "monitoring.dashboards=true,external.type=LoadBalancer,external.domain=mq.test";
        String secrets = kubectl + "get secrets -o 'jsonpath={.items[*].data}' | sha256sum";
        shell.run(template + " | kubectl apply -f - && " + kubectl + "rollout status statefulset/ringmq");
        String before = shell.run(secrets);
        shell.run(kubectl + "delete jobs --all && " + template + " | kubectl apply -f -");
        shell.run(kubectl + "wait jobs --all --for condition=Complete --timeout 2m");
        Shell.check(shell.run(secrets).equals(before), "the second rendering has changed the Secrets");
        shell.refused(template + ",replicas=5 | kubectl apply --dry-run=server -f -", "updates to statefulset spec");
        shell.run("""
                umask 077; cd '%s'; number=0; : >hosts.txt
                for name in ringmq ringmq-0 ringmq-1 ringmq-2; do
                  address=10.78.0.$((number += 1))
                  kubectl -n second patch service $name-external --subresource status \\
                    --patch '{"status": {"loadBalancer": {"ingress": [{"ip": "'$address'"}]}}}'
                  echo "$address $name.mq.test" >>hosts.txt
                done
                ip route replace 10.78.0.0/24 via %s
                kubectl -n second get secret ringmq-tls -o 'jsonpath={.data.ca\\.crt}' | base64 -d >second.pem
                kubectl -n second get secret ringmq-auth -o 'jsonpath={.data.super-user\\.yml}' | base64 -d >second.yml
                """.formatted(shell.dir(), Release.GATEWAY));
        for (String command : List.of("topic create orders", "produce orders hello", "consume orders --count 1")) {
            shell.run("JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + trial.release.file("hosts.txt") + " "
                    + trial.release.commandLine(command + " -n ringmq.mq.test:19876 --tls-trusted "
                            + trial.release.file("second.pem") + " --credentials " + trial.release.file("second.yml")));
        }
        loseAdminKey(shell, kubectl, template);
        remove(shell, "second");
    }

    private static void loseAdminKey(Shell shell, String kubectl, String template) {
        shell.run(kubectl + "delete statefulset/ringmq secret/ringmq-auth --cascade=foreground");
        shell.run(kubectl + "delete jobs --all && " + template + " | kubectl apply -f -");
        shell.until(kubectl + "logs -l app.kubernetes.io/component=secrets | grep 'on the claim data-ringmq-0'");
        shell.refused(kubectl + "get secret ringmq-auth", "not found");
    }

    static void remove(Shell shell, String namespace) {
        // If a namespace still has pods, Kubernetes looks at it again only after half of their grace period.
        shell.run("kubectl -n " + namespace + " delete statefulsets,pods --all --cascade=foreground --timeout 3m");
        shell.run("kubectl delete namespace " + namespace + " --timeout 3m");
    }
}
