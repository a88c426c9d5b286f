package dev.regent.node.instance.adopt;

import dev.regent.node.postgres.catalog.DatabaseLocale;
import dev.regent.protocol.text.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the obstacles to an adoption, and the notes about it. */
final class Findings {
  final List<String> obstacles = new ArrayList<>();
  final List<String> remarks = new ArrayList<>();
  private final Map<String, List<String>> missingLocales = new TreeMap<>();

  /** Records that a database or a setting needs a locale that is not installed. */
  void missingLocale(String locale, String user) {
    missingLocales.computeIfAbsent(locale, ignored -> new ArrayList<>()).add(user);
  }

  /** Returns the obstacles, including one for each missing locale. */
  List<String> allObstacles() {
    List<String> all = new ArrayList<>(obstacles);
    missingLocales.forEach(
        (locale, users) ->
            all.add(
                ("this system lacks the locale %s (%s). Run this as root on every data"
                        + " member, or in the image: %s")
                    .formatted(locale, Names.of(users), DatabaseLocale.definition(locale))));
    return all;
  }
}
