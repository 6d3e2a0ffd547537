package io.ringmq.raft.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.ringmq.raft.tls.CertificateNames;
import io.ringmq.raft.tls.RaftTls;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The first handler of an accepted connection on a port that accepts TLS. It inspects the first byte, which is 22 for a
 * TLS handshake and the R of {@link HelloExchange} for plain text, and then removes itself from the pipeline.
 */
final class TlsDetector extends ByteToMessageDecoder {

    private static final byte HANDSHAKE = 22;

    private final TlsHandlerFactory handshakes;
    private final MemberHosts members;
    private final RejectionLog rejectionLog;
    private final Runnable onUnknownPeer;

    /**
     * Creates the handler for one connection.
     *
     * @param onUnknownPeer runs when a certificate from the right authority names no member
     */
    TlsDetector(TlsHandlerFactory handshakes, MemberHosts members, RejectionLog rejectionLog, Runnable onUnknownPeer) {
        this.handshakes = handshakes;
        this.members = members;
        this.rejectionLog = rejectionLog;
        this.onUnknownPeer = onUnknownPeer;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
        if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
            context.pipeline()
                    .addAfter(context.name(), "members", new MemberCertificateCheck())
                    .addAfter(context.name(), "tls", handshakes.accepting())
                    .remove(this);
        } else if (handshakes.tls().port() == RaftTls.PortMode.BOTH) {
            context.pipeline().remove(this);
        } else {
            rejectionLog.report(context.channel(), "it speaks plain text, and this port accepts only TLS");
            bytes.skipBytes(bytes.readableBytes());
            context.close();
        }
    }

    /**
     * Discards all input until the handshake has presented a member's certificate, and then removes itself from the
     * pipeline.
     */
    private final class MemberCertificateCheck extends ChannelInboundHandlerAdapter {

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (!handshake.isSuccess()) {
                    if (!TlsHandlerFactory.wasClosed(handshake.cause())) {
                        rejectionLog.report(context.channel(), "no TLS: " + handshake.cause());
                    }
                } else if (isMember(context)) {
                    context.pipeline().remove(this);
                } else {
                    context.close();
                }
            }
            context.fireUserEventTriggered(event);
        }

        // This runs after every handshake, because one that resumes a session does not check the certificate again.
        private boolean isMember(ChannelHandlerContext context) throws SSLPeerUnverifiedException {
            SslHandler tls = context.pipeline().get(SslHandler.class);
            X509Certificate certificate =
                    (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
            CertificateNames names = CertificateNames.of(certificate);
            if (members.containsAny(names)) {
                return true;
            }
            rejectionLog.reportUnknownPeer(context.channel(), names.toString());
            onUnknownPeer.run();
            return false;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
        }
    }
}
