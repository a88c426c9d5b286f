package dev.regent.node.runtime;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Answers the JVM's lookups of members' names from the {@link AddressBook}, so that no library
 * waits for a name server either. Other names go to the operating system.
 */
public final class AddressBookResolver extends InetAddressResolverProvider {
  @Override
  public String name() {
    return "Regent";
  }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    InetAddressResolver system = configuration.builtinResolver();
    AddressBook.system = system;
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
          throws UnknownHostException {
        Optional<List<InetAddress>> known = AddressBook.ofProcess().find(host);
        return known.isPresent() ? known.get().stream() : system.lookupByName(host, policy);
      }

      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        return system.lookupByAddress(address);
      }
    };
  }
}
