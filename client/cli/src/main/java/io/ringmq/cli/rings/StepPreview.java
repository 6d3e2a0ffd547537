package io.ringmq.cli.rings;

import java.util.List;

/**
 * What a step would do.
 *
 * @param left the messages that the step would wait for, as sentences
 * @param refused why the step cannot begin
 */
public record StepPreview(List<MovePreview> moves, List<String> left, List<String> refused) {}
