# Forwards TCP connections on 127.0.0.3, and loses the first one that sends a request while LOCK_FILE exists. The packets of one
# side are dropped, so that its data stays unacknowledged, as behind a firewall that has forgotten the connection. The other side
# is disconnected, as its keepalives would do. Java cannot set the socket option for this.
#   perl lossy-proxy.pl PORT SERVER_PORT LOCK_FILE client|server
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;
use Socket ();

my ($port, $server_port, $lock_file, $victim) = @ARGV;
my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.3:$port", Listen => 16, ReuseAddr => 1) or die $!;
my $sockets = IO::Select->new($listener);
my (%peer, %is_client, $chosen, $lost);
$SIG{PIPE} = 'IGNORE';

# Linux discards the packets whose TTL is below the minimum, and the default TTL is 64.
sub drop_packets {
  my ($socket) = @_;
  my $IP_MINTTL = 21;
  setsockopt $socket, Socket::IPPROTO_IP, $IP_MINTTL, 255 or die $!;
}

while (1) {
  my ($from) = $sockets->can_read or next;
  if ($from == $listener) {
    my $client = $listener->accept or next;
    my $server = IO::Socket::INET->new("127.0.0.3:$server_port") or next;
    @peer{$client, $server} = ($server, $client);
    @is_client{$client, $server} = (1, 0);
    $sockets->add($client, $server);
    next;
  }
  my $to = $peer{$from};
  my $is_open = sysread $from, my $data, 65536;
  $chosen //= $victim eq 'server' ? $to : $from if $is_open && $is_client{$from} && -s $lock_file;
  my $loses = $chosen && $to == $chosen;
  drop_packets($lost = $to) if $loses;
  print {$to} $data if $is_open;
  next if $is_open && !$loses;
  $sockets->remove($from, $to);
  close $from;
  close $to unless $loses;
}
