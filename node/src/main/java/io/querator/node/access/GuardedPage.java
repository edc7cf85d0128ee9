package io.querator.node.access;

import static java.util.Objects.requireNonNull;

import io.querator.access.KeyText;
import io.querator.client.Permission;
import io.querator.node.config.Secret;
import io.querator.node.http.Authenticator;
import io.querator.node.http.Page;
import io.querator.node.http.RequestHeaders;
import org.jspecify.annotations.Nullable;

/// A page for callers who have a permission in `_system`.
public record GuardedPage(Authenticator authenticator, Permission permission, Page page)
    implements Page {
  public GuardedPage {
    requireNonNull(authenticator, "authenticator");
    requireNonNull(permission, "permission");
    requireNonNull(page, "page");
  }

  /// Also serves callers who send `key`, which is valid for this page alone. It needs no database.
  public Page orWithKey(@Nullable Secret key) {
    if (key == null) {
      return this;
    }
    // Hashes are compared, so that the time of the comparison says nothing about the key.
    String hash = KeyText.hash(key.reveal());
    return request ->
        request
                .value("Authorization")
                .flatMap(KeyAuthenticator::bearerToken)
                .map(KeyText::hash)
                .filter(hash::equals)
                .isPresent()
            ? page.content(request)
            : content(request);
  }

  @Override
  public Content content(RequestHeaders request) {
    authenticator.accessToPage(request, permission).checkSystem();
    return page.content(request);
  }
}
