package baton.controller.dispatch.credential;

import baton.protocol.message.Address;
import baton.protocol.message.NodeAliasAddressesRequest;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.type.Bytes;
import baton.protocol.type.HostList;
import baton.protocol.type.Release;
import baton.protocol.wire.NodeAliasAddressesRequestCodec;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Addresses of nodes, signed for clients and for the nodes that forward for them. Any thread. */
public final class AddressCredentials {
  private static final int IPV4 = 2;
  private static final int IPV6 = 10;

  private final CredentialSigner signer;

  public AddressCredentials(CredentialSigner signer) {
    this.signer = signer;
  }

  /** Where these nodes are, signed: a node believes it of those that it is to forward to. */
  public CompletionStage<Optional<String>> of(List<NodeTarget> nodes, Release release) {
    NodeAliasAddressesRequest all =
        NodeAliasAddressesRequest.builder()
            .addresses(nodes.stream().map(node -> address(node.address())).toList())
            .nodeCount(nodes.size())
            .nodeList(HostList.of(nodes.stream().map(NodeTarget::name).toList()).ranged())
            .build();
    return signer.signAddresses(
        nodes,
        StepCredentials.bytes(out -> NodeAliasAddressesRequestCodec.encode(all, out, release)));
  }

  /** As it lies in the memory of a little-endian host. */
  public static Address address(InetSocketAddress socket) {
    byte[] host = socket.getAddress().getAddress();
    Address.Builder address =
        Address.builder().port(Short.toUnsignedInt(Short.reverseBytes((short) socket.getPort())));
    if (host.length != Integer.BYTES) {
      return address.family(IPV6).ipv6(Bytes.owning(host)).build();
    }
    int reversed = Integer.reverseBytes(ByteBuffer.wrap(host).getInt());
    return address.family(IPV4).ipv4(Integer.toUnsignedLong(reversed)).build();
  }
}
