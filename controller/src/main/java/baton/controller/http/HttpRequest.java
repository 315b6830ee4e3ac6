package baton.controller.http;

import baton.protocol.type.Bytes;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A complete request. All of it but {@code origin} is the client's word.
 *
 * @param method such as {@code GET}; a HEAD request arrives as GET
 * @param target the path and query as they were sent
 * @param path the decoded path
 * @param query the decoded parameters
 * @param headers by lower-case name
 * @param variables the parts of the path that the route names, such as {@code id}
 */
public record HttpRequest(
    String method,
    String target,
    String path,
    Map<String, List<String>> query,
    Map<String, String> headers,
    Bytes body,
    Origin origin,
    Map<String, String> variables) {

  /** The kinds of port that serve HTTP. */
  public enum Port {
    /** The one of {@code --http}. */
    HTTP,
    /** SlurmctldPort, which every user and node can reach. */
    SLURM
  }

  /**
   * How a request arrived.
   *
   * @param peer the client's address
   * @param local the address that accepted the connection
   * @param encrypted whether the connection uses TLS
   */
  public record Origin(
      InetSocketAddress peer, InetSocketAddress local, boolean encrypted, Port port) {
    /** On the port of {@code --http}. */
    public Origin(InetSocketAddress peer, InetSocketAddress local, boolean encrypted) {
      this(peer, local, encrypted, Port.HTTP);
    }
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
  }

  /** The first value of a query parameter. */
  public Optional<String> parameter(String name) {
    return query.getOrDefault(name, List.of()).stream().findFirst();
  }

  /** The part of the path that the route calls <code>{name}</code>. */
  public String variable(String name) {
    return Optional.ofNullable(variables.get(name)).orElseThrow();
  }

  HttpRequest with(Map<String, String> matched) {
    return new HttpRequest(method, target, path, query, headers, body, origin, matched);
  }
}
