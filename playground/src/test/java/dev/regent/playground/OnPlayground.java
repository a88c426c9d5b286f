package dev.regent.playground;

import dev.regent.testing.NeedsPostgres;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test of a real cluster of processes; its methods may have a {@link ProcessCluster} parameter.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ClusterPool.class)
@NeedsPostgres
@interface OnPlayground {
  /** With one, the third member is an arbiter; with more, all are data members. */
  int standbys() default 1;

  /** Whether its members run when the first test begins. */
  boolean started() default true;

  /** Whether its cluster is shared with the other classes that say so. */
  boolean shared() default false;

  /** Whether each test gets a new cluster, because it changes the cluster permanently. */
  boolean fresh() default false;

  /** Whether a standby stays in sync when a busy machine delays it for some seconds. */
  boolean patient() default false;

  /** The commit level, {@code synchronous_commit}. */
  String commit() default "remote_apply";

  /** Whether to use {@link ProcessCluster#OLDER}; without it the test is skipped. */
  boolean older() default false;

  /** Whether to use the PostgreSQL that comes with the build in any case. */
  boolean embedded() default false;
}
