package io.querator.node.config;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The Amazon SQS protocol on the API's port.
///
/// @param url replaces the scheme and host of the queue URLs in responses. If it is absent, they
///   are taken from each request
/// @param account the twelve digits in queue URLs and ARNs
public record SqsApiSettings(boolean enabled, @Nullable String url, String account) {
  private static final Pattern URL = Pattern.compile("https?://[A-Za-z0-9._:\\[\\]-]+/?");
  private static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");

  static final SqsApiSettings DEFAULT = new SqsApiSettings(true, null, "000000000000");

  public SqsApiSettings {
    if (url != null && !URL.matcher(url).matches()) {
      throw new SettingException(
          "url", "must be a URL such as https://queues.example.com, without a password or a path");
    }
    if (!ACCOUNT.matcher(account).matches()) {
      throw new SettingException("account", "must be twelve digits, not '" + account + "'");
    }
    url = url != null && url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
  }
}
