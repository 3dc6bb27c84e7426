package io.tenure.cli.common;

import io.tenure.client.KeyRange;
import io.tenure.client.PastView;
import io.tenure.client.TenureClient;
import io.tenure.protocol.When;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses an option that names a state of the store, and finds that state. */
public final class WhenConverter implements ITypeConverter<When> {
    @Override
    public When convert(String text) {
        try {
            return When.parse(text, Instant.now());
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** Returns the state for a command that reads {@code range}. */
    public static PastView resolve(TenureClient client, When when, KeyRange range) {
        if (when instanceof When.Time time) {
            return client.at(time.instant());
        }
        return client.at(when instanceof When.Revision revision ? revision.index() : client.currentRevision(range));
    }
}
