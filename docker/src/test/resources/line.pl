# Simulates a long-distance link: every packet to or from this network's members takes 20 ms, and 1% of packets are lost.
# Traffic with the Docker host, from which the test observes the members, is not delayed.
#   line.pl ADDRESS-OF-THE-MEMBERS ADDRESS-OF-THE-HOST [DELAY JITTER LOSS]
# The optional arguments replace those values: the mean delay in seconds, the fraction by which it varies, and the probability
# of a loss. On SIGHUP, the three values are read from /tmp/link. Packets are never reordered.
use strict;
use warnings;
use Time::HiRes 'time';

my ($here, $host, @link) = @ARGV;
my ($delay, $jitter, $loss) = @link ? @link : (0.020, 0, 0.01);
$SIG{HUP} = sub {
  open my $file, '<', '/tmp/link' or die "no /tmp/link: $!";
  ($delay, $jitter, $loss) = split ' ', <$file>;
};

open my $line, '+<', '/dev/net/tun' or die "no /dev/net/tun: $!";
my $device = pack 'Z16 s x22', 'line', 0x1001; # IFF_TUN | IFF_NO_PI
ioctl $line, 0x400454ca, $device or die "no device: $!"; # TUNSETIFF

# Each packet is routed to this device first, and from there to its destination.
run('ip -batch -', <<"END");
link set line up txqueuelen 10000
route add default dev line src $here table 100
rule add pref 1 fwmark 1 lookup 100
rule add pref 2 lookup local
rule del pref 0
rule add pref 3 iif lo to $host lookup main
rule add pref 4 iif lo lookup 100
END
# Exclude forwarded packets from connection tracking, which has already seen them.
run('nft -f -', <<"END");
table ip line {
  # The fence overrides notrack for PostgreSQL's replies. In another zone, they are not translated before they cross the link.
  chain before_fence {
    type filter hook prerouting priority -1001;
    iifname eth0 ip saddr != $host tcp sport 5432 ct zone set 1
  }
  chain arriving {
    type filter hook prerouting priority raw;
    iifname eth0 ip saddr != $host meta mark set 1 notrack
    iifname line ip daddr != $here notrack
  }
}
END

my @under_way;
while (1) {
  my $wait = @under_way ? $under_way[0][0] - time : undef;
  if (defined $wait && $wait <= 0) {
    syswrite $line, (shift @under_way)->[1];
    next;
  }
  vec(my $ready = '', fileno $line, 1) = 1;
  next unless select($ready, undef, undef, $wait) > 0;
  sysread $line, my $packet, 65536 or die "the device is gone: $!";
  push @under_way, [time + $delay * (1 + $jitter * (2 * rand() - 1)), $packet] if rand() >= $loss;
}

sub run {
  my ($program, $lines) = @_;
  open my $in, '|-', $program or die "$program: $!";
  print $in $lines;
  close $in or die "$program failed";
}
