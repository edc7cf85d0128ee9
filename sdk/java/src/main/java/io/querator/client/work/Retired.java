package io.querator.client.work;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Lists the fields that were removed from a payload, a step's value or a loop's state. A worker
/// ignores them in older jobs, instead of giving those jobs back.
///
/// ```java
/// @Retired("coupon")
/// record Order(long id, int cents) {}
/// ```
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Retired {
  /// The names in JSON. On the outermost class, `lines.coupon` names a field of `lines`, or of its
  /// elements.
  String[] value();
}
