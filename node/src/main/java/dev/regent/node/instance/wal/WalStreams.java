package dev.regent.node.instance.wal;

import dev.regent.node.disk.Mark;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Opens the {@link WalStream} of a clone, a rewind or a fetch from the archive, and of the start
 * that follows. Each continues where the previous one has ended, and only one is open at a time.
 */
public final class WalStreams {
  /** The file that names the source, in a data directory that has not replayed its WAL yet. */
  private static final String SOURCE = "regent.receiving";

  private static final Pattern SERVER = Pattern.compile("([a-z][a-z0-9-]*) (\\S+) (\\d{1,5})");

  private final DataFolder folder;
  private final IncomingWal incoming;
  private final ReceiverProgram program;
  private final Semaphore turn = new Semaphore(1);

  public WalStreams(DataFolder folder, ReceiverProgram program) {
    this.folder = folder;
    this.incoming = new IncomingWal(folder.side.incomingWal);
    this.program = program;
  }

  public MemberSlot slot() {
    return program.slot();
  }

  /**
   * Begins to receive WAL with this segment.
   *
   * @param advancesSlot whether the source may remove WAL as soon as it has arrived here
   * @param wanted ends the stream when it returns false
   */
  public WalStream begin(
      Upstream source, WalSegment first, boolean advancesSlot, BooleanSupplier wanted)
      throws IOException, InterruptedException {
    turn.acquire();
    try {
      unmark();
      incoming.beginWith(first);
    } catch (IOException | RuntimeException e) {
      turn.release();
      throw e;
    }
    return open(source, advancesSlot, wanted);
  }

  private WalStream open(Upstream source, boolean advancesSlot, BooleanSupplier wanted) {
    WalStream.Receiver receiver = () -> program.receiving(source, incoming.folder(), advancesSlot);
    return new WalStream(incoming, source.member(), wanted, turn::release)
        .start(Optional.of(receiver).filter(it -> program.isInstalled()));
  }

  /** Lets the next start of this directory continue the stream from this source. */
  public void continueAtStart(Path directory, Upstream source) throws IOException {
    mark(directory).set("%s %s %d".formatted(source.member(), source.host(), source.port()));
  }

  /**
   * Continues the stream into the data directory; empty unless {@link #continueAtStart} has marked
   * that directory.
   */
  public Optional<WalStream> resume(BooleanSupplier wanted)
      throws IOException, InterruptedException {
    turn.acquire();
    Optional<WalStream> stream = Optional.empty();
    try {
      Matcher named = SERVER.matcher(mark(folder.data).text().orElse(""));
      if (named.matches() && incoming.newest().isPresent()) {
        Upstream source =
            new Upstream(
                new MemberId(named.group(1)), named.group(2), Integer.parseInt(named.group(3)));
        stream = Optional.of(open(source, true, wanted));
        stream.get().deliverTo(Optional.of(folder.data));
      } else if (folder.side.cloneState.isSet()) {
        unmark(); // The interrupted clone may still need the WAL that has arrived for it.
      } else {
        forget();
      }
      return stream;
    } finally {
      if (stream.isEmpty()) {
        turn.release();
      }
    }
  }

  /** Ends the series of streams, after the last one is closed. */
  public void forget() throws IOException {
    unmark();
    folder.side.deleteIncomingWal();
  }

  /** A directory that cannot be read must not prevent its own replacement. */
  private void unmark() throws IOException {
    if (mark(folder.data).isSet()) {
      mark(folder.data).remove();
    }
  }

  private static Mark mark(Path directory) {
    return new Mark(directory, SOURCE);
  }
}
