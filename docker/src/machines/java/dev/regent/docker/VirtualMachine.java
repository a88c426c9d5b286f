package dev.regent.docker;

import dev.regent.testing.Await;
import java.time.Duration;

/**
 * A machine that continues as a virtual machine with its own kernel, under QEMU's software
 * emulation. Its container stays as the hypervisor, so that removing the machines ends the guest.
 *
 * @param hypervisor the machine whose files, name and address the guest takes over
 * @param terminal another machine, from which commands reach the guest over SSH
 */
record VirtualMachine(Machine hypervisor, Machine terminal) {
  /** An emulated machine needs minutes to boot and to start its node. */
  static final Duration TIMEOUT = Duration.ofMinutes(15);

  private static final String HAND_OVER_ADDRESS =
      """
      mkdir /dev/net
      mknod /dev/net/tun c 10 200
      ip address flush dev eth0
      ip link add bridge type bridge
      ip tuntap add guest mode tap
      for port in eth0 guest; do ip link set $port master bridge up; done
      ip link set bridge up""";

  /** On a single emulated CPU, the node would starve PostgreSQL, which has a lower priority. */
  private static final String QEMU =
      """
      qemu-system-x86_64 -accel tcg -smp 2 -m 2048 -nodefaults -display none -daemonize -pidfile /run/qemu.pid \\
        -chardev file,id=console,path=/disk/console.log,append=on -serial chardev:console \\
        -monitor unix:/run/monitor,server,nowait -kernel /vmlinuz -initrd /initrd.img \\
        -append 'root=/dev/vda rw console=ttyS0 net.ifnames=0 panic=5 mitigations=off systemd.journald.forward_to_console' \\
        -netdev tap,id=network,ifname=guest,script=no,downscript=no -device virtio-net-pci,netdev=network,romfile= \\
        -drive if=none,id=root,format=raw,file=/disk/root.img -device virtio-blk-pci,drive=root \\
        -drive if=none,id=data,format=raw,file=/disk/data.img""";

  /** Copies the machine's files to the guest's disks, and gives up its address. */
  void createDisks() {
    // The directory /data becomes a second disk, which has the label that the manual uses.
    hypervisor.type(
        """
        cd /disk
        mkdir root
        tar --create --one-file-system --exclude='./data/*' --exclude='./var/cache/apt/*' --exclude=./.dockerenv -C / . |
          tar --extract -C root
        cp /etc/hosts /etc/hostname root/etc
        : >root/etc/resolv.conf
        printf '[Match]\\nName=eth0\\n[Network]\\nAddress=%s/24\\nLinkLocalAddressing=no\\n' >root/etc/systemd/network/eth0.network
        systemctl --root=root enable systemd-networkd
        mkfs.ext4 -q -d root root.img 6G
        mkfs.ext4 -q -d /data -L data -E root_owner=$(stat -c %%u:%%g /data) data.img 4G
        rm -r root"""
            .formatted(hypervisor.address()));
    hypervisor.type(HAND_OVER_ADDRESS);
  }

  /** Starts the guest without its data disk. */
  void powerOn() {
    hypervisor.type(QEMU);
  }

  /** Loses the guest's page cache, but not what has reached the virtual disk without a flush. */
  void cutPower() {
    hypervisor.type("pid=$(cat /run/qemu.pid); kill -9 $pid; tail --pid=$pid -f /dev/null");
  }

  void attachDataDisk() {
    monitor("device_add virtio-blk-pci,drive=data");
  }

  /** Stops the guest's processors and its clocks. */
  void pause() {
    monitor("stop");
  }

  void resume() {
    monitor("cont");
  }

  /** Drops the packets between the guest and these two machines. Clients still reach it. */
  void isolateFrom(Machine one, Machine other) {
    hypervisor.type(
        """
        nft -f - <<END
        table bridge isolation {
          chain forward {
            type filter hook forward priority 0
            ip saddr { %1$s, %2$s } drop
            ip daddr { %1$s, %2$s } drop
          }
        }
        END"""
            .formatted(one.address(), other.address()));
  }

  void endIsolation() {
    hypervisor.type("nft flush ruleset");
  }

  /** Runs the script as root in the guest, and throws if it fails. */
  String type(String script) {
    return tryToType(script).orFail().output().strip();
  }

  Program.Result tryToType(String script) {
    return terminal.tryToType(
        "ssh -o ConnectTimeout=60 -o ServerAliveInterval=10 -o ServerAliveCountMax=6 %s bash -eu <<'GUEST'\n%s\nGUEST"
            .formatted(hypervisor.name(), script));
  }

  /** Waits until the guest accepts commands, and returns the ID that it has until its next boot. */
  String bootId() {
    return new Await(Duration.ofSeconds(5))
        .until(
            "the guest accepts commands",
            TIMEOUT,
            () -> tryToType("cat /proc/sys/kernel/random/boot_id"),
            Program.Result::succeeded)
        .output();
  }

  /** Returns the messages of the guest's kernel and services from all its boots. */
  String console() {
    return hypervisor.type("cat /disk/console.log");
  }

  private void monitor(String command) {
    String answer = hypervisor.type("echo '%s' | socat - UNIX:/run/monitor".formatted(command));
    if (answer.contains("Error")) {
      throw new AssertionError("QEMU has rejected " + command + ": " + answer);
    }
  }
}
