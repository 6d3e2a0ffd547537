package io.ringmq.systemtests;

import io.ringmq.backup.store.ObjectStore;
import io.ringmq.backup.store.ObjectStoreContract;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;

/** Tests the S3 store against real servers. */
class S3StoresIT {
    @Nested
    class Garage extends OnServer {
        Garage() {
            super(S3Server.Kind.GARAGE);
        }
    }

    @LongRun
    @Nested
    class SeaweedFs extends OnServer {
        SeaweedFs() {
            super(S3Server.Kind.SEAWEEDFS);
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS) // starts the server once
    abstract static class OnServer extends ObjectStoreContract {
        private final S3Server.Kind kind;
        private int stores;

        @SuppressWarnings("NullAway.Init") // stays null if the test is skipped
        private S3Server server;

        OnServer(S3Server.Kind kind) {
            this.kind = kind;
        }

        @BeforeAll
        void startServer() throws IOException {
            server = S3Server.start(kind);
        }

        @AfterAll
        void stopServer() {
            if (server != null) {
                server.close();
            }
        }

        @Override
        protected ObjectStore open() throws IOException {
            return new BackupTool(server.port(), "contract/" + stores++).open();
        }
    }
}
