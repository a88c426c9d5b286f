package dev.regent.node.wiring;

import com.typesafe.config.Config;
import dev.regent.core.decision.state.Effect;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.http.CommandRouter;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The extensions of one member. Each add-on contributes one {@code MemberExtension}. */
record MemberAddOns(List<MemberExtension> all) {

  /**
   * Creates each add-on's extension for this member. On a data member, it also registers the
   * extensions with PostgreSQL.
   */
  static MemberAddOns of(
      NodeContext node,
      Optional<LocalDatabase> data,
      DecisionObservers observers,
      CompletionStage<Handles> started) {
    MemberContext member =
        new MemberAccess(
            node,
            observers.state(),
            observers::record,
            data.map(it -> it.postgres().context()),
            started);
    List<MemberExtension> all =
        node.services().addOns().stream().map(addOn -> addOn.extend(member)).toList();
    data.ifPresent(it -> all.forEach(each -> it.postgres().extend(each.server())));
    return new MemberAddOns(all);
  }

  /** Calls {@code kind} on every extension, and concatenates the results. */
  <T> List<T> collect(Function<MemberExtension, List<T>> kind) {
    return all.stream().flatMap(each -> kind.apply(each).stream()).toList();
  }

  void registerMetrics(PrometheusRegistry registry) {
    all.forEach(each -> each.registerMetrics(registry));
  }

  MemberStatus describe(MemberStatus status) {
    MemberStatus described = status;
    for (MemberExtension each : all) {
      described = each.describe(described);
    }
    return described;
  }

  void checkReload(Config next) {
    all.forEach(each -> each.checkReload(next));
  }

  Answer answer(Effect.ToAddOn effect) {
    return all.stream()
        .flatMap(each -> each.answer(effect).stream())
        .findFirst()
        .orElseGet(() -> new Answer.Declined("this member cannot run this command", false));
  }

  /** Returns a router that forwards a command only if no add-on objects to it. */
  CommandRouter guarding(CommandRouter router) {
    CommandRouter guarded = router;
    for (MemberExtension each : all) {
      CommandRouter next = guarded;
      guarded =
          command ->
              each.objection(command)
                  .thenCompose(
                      objection ->
                          objection.isEmpty()
                              ? next.submit(command)
                              : CompletableFuture.completedStage(
                                  new Answer.Declined(objection.get(), false)));
    }
    return guarded;
  }
}
