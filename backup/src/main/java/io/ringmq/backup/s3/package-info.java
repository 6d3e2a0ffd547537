/** The object store on S3. Only this package uses the AWS SDK. */
@NullMarked
package io.ringmq.backup.s3;

import org.jspecify.annotations.NullMarked;
