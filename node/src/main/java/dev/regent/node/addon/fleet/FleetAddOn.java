package dev.regent.node.addon.fleet;

import com.typesafe.config.Config;
import dev.regent.node.addon.fleet.cli.ArbiterCommand;
import dev.regent.node.addon.fleet.cli.FleetDoctorCommand;
import dev.regent.node.addon.fleet.cli.FleetStatusCommand;
import dev.regent.node.addon.fleet.process.SharedArbiter;
import dev.regent.node.api.AddOn;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Adds the shared arbiter to Regent.
 *
 * @param addOns the add-ons of the members that the shared arbiter runs
 */
public record FleetAddOn(Supplier<List<AddOn>> addOns) implements AddOn {

  @Override
  public List<Map.Entry<String, Supplier<Object>>> commands(Supplier<Config> configuration) {
    return List.of(
        Map.entry(
            "arbiter",
            () ->
                new ArbiterCommand(
                    (clusters, page) -> SharedArbiter.run(clusters, page, addOns.get()))),
        Map.entry("status", () -> new FleetStatusCommand(configuration)),
        Map.entry("doctor", () -> new FleetDoctorCommand(configuration)));
  }
}
