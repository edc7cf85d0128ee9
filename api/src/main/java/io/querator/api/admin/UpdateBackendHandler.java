package io.querator.api.admin;

import io.querator.access.AccessData;
import io.querator.api.CallHandler;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.Reply;
import io.querator.client.message.StorageBackendsUpdateRequest;
import io.querator.service.storage.Storages;

/// Handles `storage/backends.update`, which saves a storage's affinity.
record UpdateBackendHandler(Storages storages, AccessData saved)
    implements CallHandler<StorageBackendsUpdateRequest, Reply> {
  private static final String NO_STORAGE =
      "Every storage has the affinity 0, so no queue can be created or get more partitions.";

  @Override
  public Reply handle(StorageBackendsUpdateRequest request, RequestContext context) {
    String backend = request.getBackend();
    if (Text.isBlank(backend)) {
      throw Refusals.invalid("backend is invalid; cannot be empty");
    }
    if (storages.find(backend).isEmpty()) {
      throw Refusals.invalid(
          "backend is invalid; '" + backend + "' is not a known storage backend");
    }
    context.access().about(Limits.SYSTEM_NAMESPACE, backend);
    if (request.hasAffinity()) {
      saved.saveAffinity(backend, checked(request.getAffinity()));
    }
    return storages.takePartitions()
        ? Refusals.DONE
        : Refusals.DONE.toBuilder().addWarnings(NO_STORAGE).build();
  }

  private static double checked(double affinity) {
    String given = Double.toString(affinity).replaceFirst("\\.0$", "");
    if (affinity < 0) {
      throw Refusals.invalid("affinity is invalid; affinity cannot be negative, got " + given);
    }
    if (Double.isNaN(affinity) || affinity > Limits.AFFINITY_MAX) {
      throw Refusals.invalid(
          "affinity is invalid; affinity must be a number from 0 to %d, got %s"
              .formatted(Limits.AFFINITY_MAX, given));
    }
    return affinity;
  }
}
